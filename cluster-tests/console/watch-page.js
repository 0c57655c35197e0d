// Usage: node watch-page.js URL SCREENSHOT
// Whenever the page's visible text changes, saves a screenshot and prints the text as one line. ExamplesIT reads it.
import { launchChromium } from './kit/chromium.js';

const [url, path] = process.argv.slice(2);
const page = await (await launchChromium()).newPage();
page.setDefaultTimeout(0);
await page.goto(url);

let shown = '';
while (true) {
  await page.waitForFunction((text) => document.body.innerText !== text, shown, { polling: 100 });
  shown = await page.innerText('body');
  await page.screenshot({ path });
  console.log(shown.replace(/\s+/g, ' '));
}
