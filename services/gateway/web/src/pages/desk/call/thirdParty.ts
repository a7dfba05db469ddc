/** The controls for a third party in a call. They are one piece of the build, apart from the page whose budget is full. */

export { Consultation } from './Consultation';
export { InterpreterButton, InterpreterDock } from './Interpreter';
