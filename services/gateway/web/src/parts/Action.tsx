import './action.css';

import { useMutation } from '@tanstack/react-query';
import { Suspense, useState, type FormEvent, type ReactNode } from 'react';
import { Button, Dialog, DialogTrigger, Heading, Modal, ModalOverlay } from 'react-aria-components';

import type { Why } from '../api/desk/commands';
import { useSession } from '../app/session';
import { useText } from '../i18n/text';
import { Failed } from './Why';

const AUTHOR = 'trunkline-author';

interface Props {
  /** What the button says, and the dialog's heading. */
  title: string;
  /** What it is about, where several buttons of one name stand below each other. */
  about?: string;
  /** What it will do, in a sentence. */
  effect?: string;
  /** Called with the fields of the form by their names. Its promise is the gateway's answer. */
  act: (why: Why, fields: FormData) => Promise<unknown>;
  children?: ReactNode;
  /** Whether the dialog asks for a reason as well as for a name. */
  reasoned?: boolean;
  /** Whether it asks for a name and a reason at all. */
  signed?: boolean;
  main?: boolean;
  /** The key that opens the dialog, on pages with shortcuts. */
  shortcut?: string;
}

/** A button whose dialog asks for name and reason before it acts, and shows why the gateway refuses. */
export function Action({
  title,
  about,
  effect,
  act,
  children,
  reasoned = true,
  signed = true,
  main = false,
  shortcut,
}: Props): ReactNode {
  const [open, setOpen] = useState(false);
  return (
    <DialogTrigger isOpen={open} onOpenChange={setOpen}>
      <Button className={main ? 'main' : ''} data-key={shortcut} {...(about && { 'aria-label': `${title}: ${about}` })}>
        {title}
      </Button>
      <ModalOverlay className="overlay" isDismissable>
        <Modal className="modal">
          <Dialog>
            <Heading slot="title">{about ? `${title}: ${about}` : title}</Heading>
            {effect && <p className="quiet">{effect}</p>}
            {/* The button appears together with fields that are still being loaded. */}
            <Suspense>
              <Form act={act} reasoned={reasoned && signed} signed={signed} title={title} done={() => setOpen(false)}>
                {children}
              </Form>
            </Suspense>
          </Dialog>
        </Modal>
      </ModalOverlay>
    </DialogTrigger>
  );
}

function Form(
  props: Pick<Props, 'act' | 'children' | 'reasoned' | 'signed' | 'title'> & { done: () => void },
): ReactNode {
  const t = useText();
  // Of a person who signed in the gateway knows the name.
  const person = Boolean(useSession().expiresAtMs);
  const signed = props.signed && !person;
  const doing = useMutation({
    mutationFn: (fields: FormData) => {
      const author = String(fields.get('author') ?? '');
      if (author) localStorage.setItem(AUTHOR, author);
      return props.act({ author, reason: String(fields.get('reason') ?? '') }, fields);
    },
    onSuccess: props.done,
  });
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    doing.mutate(new FormData(event.currentTarget));
  };
  return (
    <form onSubmit={submit} className="fields">
      {props.children}
      {props.reasoned && (
        <label>
          {t('action.reason')}
          <input name="reason" required maxLength={200} autoComplete="off" />
        </label>
      )}
      {signed && (
        <label>
          {t('action.author')}
          <input name="author" required maxLength={128} defaultValue={localStorage.getItem(AUTHOR) ?? ''} />
        </label>
      )}
      <Failed of={doing} />
      <div className="acts">
        <Button type="submit" className="main" isDisabled={doing.isPending}>
          {props.title}
        </Button>
        <Button slot="close">{t('action.cancel')}</Button>
      </div>
    </form>
  );
}
