import '../parts/action.css';

import { useEffect, useState, type ReactNode } from 'react';
import { Dialog, Heading, Modal, ModalOverlay } from 'react-aria-components';

import { useText } from '../i18n/text';
import { DialogButton } from './DialogButton';
import { hid, pairHeadset } from './headset';
import { chosenDevice, prefer, preferences, type DeviceRole, type Preferences } from './preferences';
import { phone, usePhone } from './store';

const ROLES: DeviceRole[] = ['microphone', 'speaker', 'ringer'];

/** The choice of devices, the microphone test and the headset's buttons. */
export function Settings({ onClose }: { onClose: () => void }): ReactNode {
  const t = useText();
  const { status, call, testing, headset } = usePhone();
  const devices = useDevices();
  const [chosen, setChosen] = useState(preferences);
  const change = (next: Preferences) => {
    prefer(next);
    setChosen(preferences());
  };
  const choose = (role: DeviceRole, id: string) => {
    const device = devices.find((it) => it.deviceId === id && it.kind === kindOf(role));
    change({ [role]: device && { id, label: device.label } });
    void phone.engine()?.openDevices();
  };
  return (
    <ModalOverlay className="overlay" isDismissable isOpen onOpenChange={onClose}>
      <Modal className="modal">
        <Dialog>
          <Heading slot="title">{t('phone.title')}</Heading>
          <div className="fields">
            {ROLES.map((role) => (
              <label key={role}>
                {t(`phone.device.${role}`)}
                <select
                  value={chosenDevice(role, devices)?.deviceId ?? ''}
                  onChange={(event) => choose(role, event.target.value)}
                >
                  <option value="">{t('phone.device.default')}</option>
                  {devices
                    .filter((it) => it.kind === kindOf(role) && it.deviceId !== 'default')
                    .map((it) => (
                      <option key={it.deviceId} value={it.deviceId}>
                        {it.label}
                      </option>
                    ))}
                </select>
              </label>
            ))}
            <div className="phone-test">
              <DialogButton
                disabled={status !== 'ready' || Boolean(call) || testing}
                act={() => phone.engine()?.test()}
              >
                {t('phone.test')}
              </DialogButton>
              <Level />
              <p role="status">{t(testing ? 'phone.test.running' : 'phone.test.hint')}</p>
            </div>
            <label className="choice">
              <input
                type="checkbox"
                checked={chosen.autoAnswer ?? false}
                onChange={(event) => change({ autoAnswer: event.target.checked })}
              />
              {t('phone.autoAnswer')}
            </label>
            {hid() && (
              <div className="phone-test">
                <button onClick={() => void pairHeadset().then(() => phone.engine()?.openHeadset())}>
                  {t('phone.headset.pair')}
                </button>
                <p>{headset ? t('phone.headset.paired', { headset }) : t('phone.headset.hint')}</p>
              </div>
            )}
            <div className="phone-buttons">
              <button className="main" onClick={onClose}>
                {t('phone.done')}
              </button>
              <DialogButton disabled={Boolean(call)} act={phone.switchOff}>
                {t('phone.switchOff')}
              </DialogButton>
            </div>
          </div>
        </Dialog>
      </Modal>
    </ModalOverlay>
  );
}

const kindOf = (role: DeviceRole) => (role === 'microphone' ? 'audioinput' : 'audiooutput');

function useDevices(): MediaDeviceInfo[] {
  const [devices, setDevices] = useState<MediaDeviceInfo[]>([]);
  useEffect(() => {
    const list = () => void navigator.mediaDevices.enumerateDevices().then(setDevices);
    list();
    navigator.mediaDevices.addEventListener('devicechange', list);
    return () => navigator.mediaDevices.removeEventListener('devicechange', list);
  }, []);
  return devices;
}

function Level(): ReactNode {
  const t = useText();
  const [level, setLevel] = useState(0);
  useEffect(() => {
    // The bar falls slowly, so that a word stays visible.
    const timer = setInterval(() => setLevel((last) => Math.max(last * 0.8, phone.engine()?.sound.level() ?? 0)), 50);
    return () => clearInterval(timer);
  }, []);
  return <meter aria-label={t('phone.level')} value={Math.sqrt(level)} />;
}
