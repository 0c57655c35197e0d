import { html } from 'lit';
import { apiUrl, recentCalls } from '../core/api.js';
import { curl } from '../core/curl.js';
import { Page } from '../ui/page.js';
import { card, command } from '../ui/parts.js';

export default class ApiPage extends Page {
  render() {
    return html`${this.heading('API', {
      note: 'The console uses only the REST API, so a script can do everything that it does.',
      actions: html`<a class="button" href=${apiUrl('/openapi')}>OpenAPI document</a>
        <a class="button primary" href=${apiUrl('/swagger-ui.html')}>Open Swagger UI</a>`,
    })}
    ${card(
      'Recent requests of this tab',
      recentCalls.map((call) => command(curl(call))),
    )}`;
  }
}
