import { translator, type Catalogue } from './translator';

const files = import.meta.glob<Catalogue>('./ru/*.json', { eager: true, import: 'default' });

export const catalogue: Catalogue = Object.assign({}, ...Object.values(files));
export const translate = translator(catalogue);
