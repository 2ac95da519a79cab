import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { isMirrored } from '../../../../mgmt/src/storage/encryption/source.rules.ts'
import { queries } from '../../api/queries.ts'
import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { BlankDisks } from './BlankDisks.tsx'
import { hasPassphrase } from './encryption.ts'
import { PassphraseField } from './PassphraseFields.tsx'
import { poolApi } from './pool-api.ts'
import { isCluster } from './pool-view.ts'
import { useMixedDisks } from './useMixedDisks.tsx'

/** Adds more disks of its host to a pool. */
export function AddDisks({ pool, onClose }: { pool: Pool; onClose: () => void }) {
  const hosts = useComputeHosts() ?? []
  const [hostId, setHost] = useState(pool.config.hostId)
  const [chosen, setChosen] = useState<string[]>([])
  const [passphrase, setPassphrase] = useState(hasPassphrase(pool) ? '' : undefined)
  const current = useQuery({ ...queries.poolCluster(pool.id), enabled: isCluster(pool) })
  const mixing = useMixedDisks(isCluster(pool) ? [{ hostId, disks: chosen }] : [], current.data?.disks)
  const hasMirrors = isMirrored(pool.config.source)
  const isUnpaired = hasMirrors && chosen.length % 2 === 1
  const lacking =
    chosen.length === 0 ? 'Choose a disk' : isUnpaired ? 'Choose disks in pairs: the pool is mirrored' : null
  const add = useAction({
    title: `Add disks to ${pool.name}`,
    run: () => poolApi.addDisks(pool, hostId, { disks: [...chosen], passphrase, ...mixing.body }),
    done: `Adding disks to ${pool.name}`,
    refresh: [['pools'], ['hosts'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={`Add disks to ${pool.name}`}
      description={
        isCluster(pool)
          ? 'The pool grows while VMs are running, and rebalances its data across all disks.'
          : hasMirrors
            ? 'The disks form pairs in the order in which you select them. The pool grows by the smaller disk of each pair, even while VMs are running. Disks cannot be removed later.'
            : 'The pool grows by their size, even while VMs are running. Disks cannot be removed later, and the pool needs all of them.'
      }
      action="Add"
      reason={lacking ?? (passphrase === '' ? 'Enter the passphrase' : mixing.reason)}
      submit={add}
    >
      {isCluster(pool) && hosts.length > 1 && (
        <Field
          label="Host"
          hint="With disks in at least as many hosts as there are copies, the pool survives a host failure."
        >
          <Select
            options={hosts.map(({ id, name }) => ({ value: id, label: name }))}
            value={hostId}
            onChange={next => {
              setHost(next)
              setChosen([])
            }}
          />
        </Field>
      )}
      <BlankDisks hostId={hostId} forMirrors={hasMirrors} chosen={chosen} onChange={setChosen} />
      {mixing.field}
      {passphrase !== undefined && (
        <PassphraseField
          hint="The pool’s passphrase. The new disks are encrypted with it too."
          value={passphrase}
          onChange={setPassphrase}
        />
      )}
    </FormDialog>
  )
}
