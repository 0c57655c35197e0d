import { DetailPage } from './detail-page.js';
import { QUEUE } from './kinds.js';

export default class QueuePage extends DetailPage {
  constructor() {
    super(QUEUE);
  }
}
