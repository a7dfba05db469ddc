import { AGENT_ROWS } from './agent';
import { CLIENT_ROWS } from './client';
import { STAFF_ROWS } from './staff';

export const ROW_TESTS = { ...AGENT_ROWS, ...STAFF_ROWS, ...CLIENT_ROWS };
