export { ContactReasons } from './ContactReasons';
export { Exam } from './Exam';
export { Phrases } from './Phrases';
export { PlanningRules } from './PlanningRules';
export { Scorecards } from './Scorecards';
