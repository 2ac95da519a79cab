import { useState } from 'react'
import type { PoolCreate, PoolSource } from '../../../../mgmt/api-types.ts'
import { isEncrypted } from '../../../../mgmt/src/storage/encryption/source.rules.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { AutomaticUnlock, useKeepsKeys } from './AutomaticUnlock.tsx'
import { canEncrypt, NO_PASSPHRASE, passphraseIssues } from './encryption.ts'
import { NewPassphraseFields, PassphraseField } from './PassphraseFields.tsx'

/** The part of the form for a new pool that is about encryption, and what it changes in the request. */
export function useEncryptionFields(source: PoolSource | null, hostId: string | undefined, showsIssues: boolean) {
  const [isWanted, setWanted] = useState(false)
  const [draft, setDraft] = useState(NO_PASSPHRASE)
  const [isAutomatic, setAutomatic] = useState(true)
  /** The chosen disks have an encrypted pool already. */
  const isFormer = isEncrypted(source ?? undefined)
  const isOffered = source !== null && !isFormer && canEncrypt(source)
  const isNew = isOffered && isWanted
  const keepsKeys = useKeepsKeys(isNew || isFormer ? hostId : undefined)
  const { passphrase } = draft

  const request: Partial<PoolCreate> =
    (isNew || isFormer) && (source?.type === 'disk' || source?.type === 'lvm-thin')
      ? { source: { ...source, encrypted: true }, passphrase, unlockAutomatically: isAutomatic && keepsKeys === true }
      : {}
  const fields = (
    <>
      {isOffered && (
        <Checkbox
          label="Encrypt"
          hint="Everything in the pool is unreadable without a passphrase. This cannot be changed later."
          checked={isWanted}
          onChange={setWanted}
        />
      )}
      {isNew && <NewPassphraseFields draft={draft} onChange={setDraft} showsIssues={showsIssues} />}
      {isFormer && (
        <PassphraseField
          hint="The pool’s existing passphrase. Make sure that no other host is still using its disks."
          error={showsIssues && passphrase === '' ? 'Enter the passphrase.' : undefined}
          value={passphrase}
          onChange={typed => setDraft({ ...draft, passphrase: typed })}
        />
      )}
      {(isNew || isFormer) && <AutomaticUnlock keepsKeys={keepsKeys} checked={isAutomatic} onChange={setAutomatic} />}
    </>
  )
  const isComplete = isNew ? passphraseIssues(draft) === undefined : !isFormer || passphrase !== ''
  return { fields, request, isComplete }
}
