import type { InstallationDisk } from '../../../../mgmt/api-types.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import type { InstallDraft } from './install-draft.ts'

/** Whether the data is encrypted and how it is unlocked; on a disk whose data is kept, only the latter. */
export function EncryptionStep(props: {
  disk: InstallationDisk | undefined
  tpm2: boolean
  draft: InstallDraft
  onChange: (draft: InstallDraft) => void
}) {
  const { disk, tpm2, draft, onChange } = props
  const keeps = draft.policy === 'keep-data' && disk?.encrypted === true
  const none = { value: 'none' as const, label: 'None', description: 'Anyone with access to the disk can read it.' }
  const tpm = {
    value: 'tpm' as const,
    label: 'Unlocked by the TPM',
    description: 'This machine unlocks it automatically at every boot.',
    ...(tpm2 ? {} : { disabledReason: 'This machine has no TPM 2.0, or it is disabled in the firmware.' }),
  }
  const passphrase = {
    value: 'passphrase' as const,
    label: 'Unlocked by a passphrase',
    description: 'It must be entered on the console at every boot.',
  }
  const repeatedWrong = draft.passphraseRepeated !== '' && draft.passphraseRepeated !== draft.passphrase
  return (
    <div className="flex flex-col gap-4">
      <RadioCards
        label={keeps ? 'Unlock method for the existing data' : 'Encryption of settings and virtual disks'}
        columns={3}
        value={keeps && draft.encryption === 'none' ? null : draft.encryption}
        onChange={encryption => onChange({ ...draft, encryption })}
        cards={keeps ? [tpm, passphrase] : [none, tpm, passphrase]}
      />
      {draft.encryption === 'passphrase' && (
        <>
          <Field
            label="Passphrase"
            hint="12 or more ASCII characters. You enter it at boot, with the keyboard layout you choose in the next step."
          >
            <Input
              type="password"
              autoComplete="new-password"
              value={draft.passphrase}
              onChange={event => onChange({ ...draft, passphrase: event.target.value })}
            />
          </Field>
          {!keeps && (
            <Field label="Repeat the passphrase" error={repeatedWrong ? 'The passphrases do not match.' : undefined}>
              <Input
                type="password"
                autoComplete="new-password"
                value={draft.passphraseRepeated}
                onChange={event => onChange({ ...draft, passphraseRepeated: event.target.value })}
              />
            </Field>
          )}
        </>
      )}
      {!keeps && draft.encryption !== 'none' && (
        <p className="text-pretty text-ink-2">
          A recovery key is created and shown once when the installation is complete. Be ready to write it down.
        </p>
      )}
    </div>
  )
}
