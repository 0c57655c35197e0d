import { QUEUE } from './kinds.js';
import { ListPage } from './list-page.js';

export default class QueuesPage extends ListPage {
  constructor() {
    super(QUEUE, []);
  }
}
