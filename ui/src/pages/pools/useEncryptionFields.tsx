import { useState } from 'react'
import type { PoolCreate, PoolSource } from '../../../../mgmt/api-types.ts'
import { isEncrypted } from '../../../../mgmt/src/storage/encryption/source.rules.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { AutomaticUnlock, useKeepsKeys } from './AutomaticUnlock.tsx'
import { canEncrypt, NO_PASSPHRASE, passphraseIssues } from './encryption.ts'
import { NewPassphraseFields, PassphraseField } from './PassphraseFields.tsx'

const LOCAL = 'Everything in the pool is unreadable without a passphrase.'
const SHARED = 'Hosts unlock the pool automatically. The passphrase adds it to another installation.'
const CEPH = 'The disks and the traffic between hosts are encrypted. Hosts unlock their disks automatically.'

/** The part of the form for a new pool that is about encryption, and what it changes in the request. */
export function useEncryptionFields(source: PoolSource | null, hostId: string | undefined, showsIssues: boolean) {
  const [isWanted, setWanted] = useState(false)
  const [draft, setDraft] = useState(NO_PASSPHRASE)
  const [isAutomatic, setAutomatic] = useState(true)
  /** The chosen disks have an encrypted pool already. */
  const isFormer = isEncrypted(source ?? undefined)
  const isOffered = source !== null && !isFormer && canEncrypt(source)
  const isNew = isOffered && isWanted
  const [isCeph, isLocal] = [source?.type === 'ceph', source?.type === 'disk' || source?.type === 'lvm-thin']
  const keepsKeys = useKeepsKeys(isNew || isFormer ? hostId : undefined)
  const { passphrase } = draft

  const request: Partial<PoolCreate> =
    (isNew || isFormer) && source !== null && source.type !== 'nfs'
      ? {
          source: { ...source, encrypted: true },
          ...(!isCeph && { passphrase }),
          ...(isLocal && { unlockAutomatically: isAutomatic && keepsKeys === true }),
        }
      : {}
  const fields = (
    <>
      {isOffered && (
        <Checkbox
          label="Encrypt"
          hint={`${isCeph ? CEPH : isLocal ? LOCAL : SHARED} This cannot be changed later.`}
          checked={isWanted}
          onChange={setWanted}
        />
      )}
      {isNew && !isCeph && <NewPassphraseFields draft={draft} onChange={setDraft} showsIssues={showsIssues} />}
      {isFormer && (
        <PassphraseField
          hint="The pool’s existing passphrase. Make sure that no other host is still using its disks."
          error={showsIssues && passphrase === '' ? 'Enter the passphrase.' : undefined}
          value={passphrase}
          onChange={typed => setDraft({ ...draft, passphrase: typed })}
        />
      )}
      {(isNew || isFormer) && isLocal && (
        <AutomaticUnlock keepsKeys={keepsKeys} checked={isAutomatic} onChange={setAutomatic} />
      )}
      {isNew && !isLocal && (
        <Notice tone={keepsKeys === false ? 'warn' : 'info'}>
          Hosts keep the keys on their system disks. Unless all hosts were installed with encryption, this protects{' '}
          {isCeph ? 'a drive that leaves your site' : 'the storage system'}, but not a stolen server.
        </Notice>
      )}
    </>
  )
  const isComplete = isNew ? isCeph || passphraseIssues(draft) === undefined : !isFormer || passphrase !== ''
  return { fields, request, isComplete }
}
