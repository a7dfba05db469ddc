import type { ReactNode } from 'react';

import { TextField } from './Fields';
import { Part } from './scope';

export function AddressFields(): ReactNode {
  return (
    <>
      <Part at="address">
        <TextField k="street" />
        <TextField k="postcode" />
        <TextField k="city" />
        <TextField k="country" placeholder="DE" />
      </Part>
      <TextField k="vat_id" />
      <TextField k="registration" />
      <TextField k="electronic_address" />
    </>
  );
}
