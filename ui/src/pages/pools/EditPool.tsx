import { useState } from 'react'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { withApiName } from '../../api/shown-names.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { EditDialog } from '../EditDialog.tsx'
import { addressChange, addressOf } from './pool-address.ts'
import { poolApi } from './pool-api.ts'

const withDescription = (pool: Pool) => ({
  ...pool,
  config: { ...pool.config, description: pool.config.description ?? '' },
})

interface Props {
  pool: Pool
  pools: readonly Pool[] | undefined
  onClose: () => void
}

/** Changes name and description of a pool, and the address of an NFS server or an existing Ceph cluster. */
export function EditPool({ pool: latest, pools, onClose }: Props) {
  const [pool] = useState(withApiName(latest))
  const [address, setAddress] = useState(() => addressOf(pool))
  const change = addressChange(pool, address)
  const problem = 'problem' in change ? change.problem : null
  return (
    <EditDialog
      item={withDescription(pool)}
      kind="pools"
      others={pools?.map(withDescription)}
      save={fields => poolApi.update(pool, { ...fields, ...('problem' in change ? {} : change) })}
      more={{ isChanged: Object.keys(change).length > 0, problem }}
      onClose={onClose}
    >
      {address?.type === 'nfs' && (
        <>
          <Field label="Server" hint="A new address must point to the same directory.">
            <Input value={address.server} onChange={event => setAddress({ ...address, server: event.target.value })} />
          </Field>
          <Field label="Exported directory">
            <Input value={address.path} onChange={event => setAddress({ ...address, path: event.target.value })} />
          </Field>
        </>
      )}
      {address?.type === 'ceph' && (
        <>
          <Field label="Monitors" hint="Their addresses, separated by commas.">
            <Input
              value={address.monitors}
              onChange={event => setAddress({ ...address, monitors: event.target.value })}
            />
          </Field>
          <Field label="Key" hint="Only if the user’s key has changed.">
            <Input
              type="password"
              autoComplete="off"
              value={address.key}
              onChange={event => setAddress({ ...address, key: event.target.value.trim() })}
            />
          </Field>
        </>
      )}
    </EditDialog>
  )
}
