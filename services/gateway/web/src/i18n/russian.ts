import './russianCities';
import './russianValidity';

/** The Russian messages of all folders. They are one file of the build, so the first script names only that one. */
export const bundles = import.meta.glob('./*/ru.json', { eager: true, import: 'default' });
