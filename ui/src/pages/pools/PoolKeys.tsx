import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { useKeepsKeys } from './AutomaticUnlock.tsx'
import { NO_PASSPHRASE, passphraseIssues } from './encryption.ts'
import { NewPassphraseFields, PassphraseField } from './PassphraseFields.tsx'
import { poolApi } from './pool-api.ts'

const PASSPHRASE = { label: 'Change the passphrase', description: 'VMs keep running.' }
const TURN_ON = {
  label: 'Unlock automatically',
  description: 'The host keeps a second key on its encrypted system disk.',
}
const TURN_OFF = { label: 'Stop unlocking automatically', description: 'You enter the passphrase after each reboot.' }

/** Changes the passphrase of an encrypted pool, or whether its host unlocks it. */
export function PoolKeys({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const [what, setWhat] = useState<'passphrase' | 'automatic'>('passphrase')
  const [current, setCurrent] = useState('')
  const [draft, setDraft] = useState(NO_PASSPHRASE)
  const [shown, setShown] = useState(false)
  const keepsKeys = useKeepsKeys(pool.config.hostId)
  const isAutomatic = pool.state.unlocksAutomatically === true
  const change = useAction({
    title: `Change the keys of ${pool.name}`,
    run: () =>
      what === 'passphrase'
        ? poolApi.changePassphrase(pool.id, current, draft.passphrase)
        : poolApi.setAutomaticUnlock(pool.id, current, !isAutomatic),
    done: `Changing the keys of ${pool.name}`,
    refresh: [['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = current === '' ? 'Enter the current passphrase' : null
  const submit = () => {
    setShown(true)
    if (what === 'automatic' || passphraseIssues(draft) === undefined) change.mutate()
  }
  return (
    <FormDialog
      onClose={onClose}
      title={`Encryption of ${pool.name}`}
      description={isAutomatic ? 'It is unlocked automatically.' : 'It is locked after each reboot of its host.'}
      action="Change"
      reason={reason}
      submit={change}
      onSubmit={submit}
    >
      {(keepsKeys || isAutomatic) && !pool.config.shared && (
        <RadioCards
          label="Change"
          value={what}
          onChange={setWhat}
          cards={[
            { value: 'passphrase', ...PASSPHRASE },
            { value: 'automatic', ...(isAutomatic ? TURN_OFF : TURN_ON) },
          ]}
        />
      )}
      <PassphraseField label="Current passphrase" value={current} onChange={setCurrent} />
      {what === 'passphrase' && (
        <NewPassphraseFields label="New passphrase" draft={draft} onChange={setDraft} showsIssues={shown} />
      )}
    </FormDialog>
  )
}
