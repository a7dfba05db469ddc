import './action.css';

import { useMutation } from '@tanstack/react-query';
import { Suspense, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { Button, Dialog, DialogTrigger, Heading, Modal, ModalOverlay } from 'react-aria-components';

import type { Why } from '../api/desk/commands';
import { useSession } from '../app/session';
import { useText } from '../i18n/text';
import { Failed } from './Why';

const AUTHOR = 'trunkline-author';

/** A field that overrides a refusal. The dialog shows it only after that refusal. */
export interface Override {
  appliesTo: (error: unknown) => boolean;
  /** The names of the fields that the refusal is about. A change of one removes `field` with its value. */
  scope: string[];
  field: ReactNode;
}

interface Props {
  /** What the button says, and the dialog's heading. */
  title: string;
  /** The text of the dialog's own button, where it differs. */
  confirm?: string;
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
  override?: Override;
}

/** A button whose dialog asks for name and reason before it acts, and shows why the gateway refuses. */
export function Action({
  title,
  confirm = title,
  about,
  effect,
  act,
  children,
  reasoned = true,
  signed = true,
  main = false,
  shortcut,
  override,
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
              <Form
                act={act}
                override={override}
                reasoned={reasoned && signed}
                signed={signed}
                title={confirm}
                done={() => setOpen(false)}
              >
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
  props: Pick<Props, 'act' | 'children' | 'override' | 'reasoned' | 'signed' | 'title'> & { done: () => void },
): ReactNode {
  const t = useText();
  // Of a person who signed in the gateway knows the name.
  const person = Boolean(useSession().expiresAtMs);
  const signed = props.signed && !person;
  const { override } = props;
  const form = useRef<HTMLFormElement>(null);
  const [overridable, setOverridable] = useState(false);
  const doing = useMutation({
    mutationFn: (fields: FormData) => {
      const author = String(fields.get('author') ?? '');
      if (author) localStorage.setItem(AUTHOR, author);
      return props.act({ author, reason: String(fields.get('reason') ?? '') }, fields);
    },
    onSuccess: props.done,
    onError: (error, sent) => {
      if (!form.current || !override?.appliesTo(error)) return;
      // The fields may have changed while the request was under way.
      const shown = new FormData(form.current);
      setOverridable(override.scope.every((name) => shown.get(name) === sent.get(name)));
    },
  });
  const change = ({ target }: FormEvent) => {
    if (!override?.scope.includes((target as HTMLInputElement).name)) return;
    setOverridable(false);
    if (doing.isError) doing.reset();
  };
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    doing.mutate(new FormData(event.currentTarget));
  };
  return (
    <form ref={form} onSubmit={submit} onChange={change} className="fields">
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
      {overridable && override?.field}
      <div className="acts">
        <Button type="submit" className="main" isDisabled={doing.isPending}>
          {props.title}
        </Button>
        <Button slot="close">{t('action.cancel')}</Button>
      </div>
    </form>
  );
}
