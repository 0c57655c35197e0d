import { html } from 'lit';
import { bytes, count } from '../../core/format.js';
import { trafficCharts } from '../../ui/chart.js';
import { Page } from '../../ui/page.js';
import { loaded } from '../../ui/parts.js';
import { table } from '../../ui/table.js';
import { bar } from './bar.js';
import { address, brokersQuery, brokerState, diskGauge, leaderSkew } from './broker-parts.js';

/** @param {import('./broker-parts.js').Broker[]} brokers */
function brokerTable(brokers) {
  const most = Math.max(...brokers.map((one) => one.leaders));
  return table(
    'Brokers',
    [
      { title: 'Broker', cell: (one) => html`<a href="brokers/${one.broker_id}">Broker ${one.broker_id}</a>` },
      { title: 'State', cell: brokerState },
      { title: 'Address', cell: (one) => (one.rack ? `${address(one)} (${one.rack})` : address(one)) },
      { title: 'Version', cell: (one) => one.version ?? '–' },
      {
        title: 'Leaders',
        cell: (one) => html`<span class="gauge">${bar(one.leaders, most)}${count(one.leaders)}</span>`,
      },
      { title: 'Skew', numeric: true, cell: (one) => leaderSkew(one, brokers) },
      { title: 'Replicas', numeric: true, cell: (one) => count(one.replicas) },
      { title: 'Log size', numeric: true, cell: (one) => bytes(one.log_bytes) },
      { title: 'Disk used', cell: diskGauge },
    ],
    brokers,
  );
}

export default class BrokersPage extends Page {
  #brokers = brokersQuery(this);

  render() {
    const brokers = this.#brokers.value;
    const inService = brokers?.filter((one) => one.state !== 'FENCED').length;
    const note = brokers ? `${inService} of ${brokers.length} in service` : html`&nbsp;`;
    return html`${this.heading('Brokers', { note })} ${loaded(this.#brokers, brokerTable)} ${trafficCharts({})}`;
  }
}
