/** The navigation loads beside the messages that it needs. The overview waits for neither. */

import './navigation.css';

export { ClientFilter } from './ClientFilter';
export { ClientGate } from './ClientGate';
export { Find } from './Find';
export { Navigation } from './Navigation';
