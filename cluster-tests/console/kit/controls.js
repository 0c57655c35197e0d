// Finds and operates the controls that many pages have.

/** Returns the button with exactly this name in a page or in a part of it. */
export const button = (scope, name) => scope.getByRole('button', { name, exact: true });

/** Like {@link button}, for a link. */
export const link = (scope, name) => scope.getByRole('link', { name, exact: true });

/** Presses a button of the open dialog, and waits until the dialog has closed. */
export async function submit(page, name) {
  await button(page.getByRole('dialog'), name).click();
  await page.locator('ot-action').waitFor({ state: 'detached' });
}
