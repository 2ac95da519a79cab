import type { Pool } from '../../../../mgmt/api-types.ts'
import { byId } from '../../api/current.ts'
import { withApiName } from '../../api/shown-names.ts'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { NamesDialog } from '../EditDialog.tsx'
import { addressChange, addressOf } from './pool-address.ts'
import { poolApi } from './pool-api.ts'

interface Props {
  pool: Pool
  onClose: () => void
}

/** Changes name and description of a pool, and the address of an NFS server or an existing Ceph cluster. */
export function EditPool({ pool: latest, onClose }: Props) {
  const pool = withApiName(latest)
  const form = useForm({
    resource: pool,
    read: byId('/pools/{id}'),
    toDraft: pool => ({ name: pool.name, description: pool.config.description ?? '', address: addressOf(pool) }),
    save(_, { current, ifMatch, changes: { address = null, ...names } }) {
      const moved = addressChange(current, address)
      if ('problem' in moved) throw new Error(moved.problem)
      return poolApi.update(pool.id, { ...names, ...moved }, ifMatch)
    },
    done: (_, { name }) => `${name} saved`,
    refresh: [['pools']],
    onSuccess: onClose,
  })
  const { address } = form.draft
  const change = addressChange(pool, address)
  const problem = 'problem' in change ? change.problem : null
  return (
    <NamesDialog item={pool} form={form} problem={problem} onClose={onClose}>
      {address?.type === 'nfs' && (
        <>
          <Field label="Server" hint="A new address must point to the same directory.">
            <Input
              value={address.server}
              onChange={event => form.change({ address: { ...address, server: event.target.value } })}
            />
          </Field>
          <Field label="Exported directory">
            <Input
              value={address.path}
              onChange={event => form.change({ address: { ...address, path: event.target.value } })}
            />
          </Field>
        </>
      )}
      {address?.type === 'ceph' && (
        <>
          <Field label="Monitors" hint="Their addresses, separated by commas.">
            <Input
              value={address.monitors}
              onChange={event => form.change({ address: { ...address, monitors: event.target.value } })}
            />
          </Field>
          <Field label="Key" hint="Only if the user’s key has changed.">
            <Input
              type="password"
              autoComplete="off"
              value={address.key}
              onChange={event => form.change({ address: { ...address, key: event.target.value.trim() } })}
            />
          </Field>
        </>
      )}
    </NamesDialog>
  )
}
