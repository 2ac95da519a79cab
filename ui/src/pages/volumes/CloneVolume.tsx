import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useRef, useState } from 'react'
import type { Snapshot, Volume } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { fieldErrors } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { freeName, takenNames } from '../names.ts'
import { leastGiB, wholeNumber } from '../vms/create/draft.ts'
import { poolOption } from './PoolField.tsx'
import { type Provisioning, ProvisioningField } from './ProvisioningField.tsx'
import { volumeApi } from './volume-api.ts'
import { isOn } from './volume-rules.ts'

const GIB = 2 ** 30

type Props = {
  volume: Volume
  /** Clones the volume as it was in this snapshot. */
  snapshot?: Snapshot
  /** Fields above the others. */
  children?: ReactNode
  onClose: () => void
}

/** Copies a volume to any pool of its host. */
export function CloneVolume({ volume, snapshot, children, onClose }: Props) {
  const { sizeBytes } = volume.config
  const pools = useQuery(queries.pools()).data ?? []
  const taken = takenNames(useQuery(queries.volumes()).data)
  const user = useQuery(queries.vms()).data?.find(vm => vm.id === volume.state.attachedTo?.id)
  const least = leastGiB(sizeBytes)
  const [name, setName] = useState(() => freeName(`${volume.name.slice(0, 57)}-clone`, taken))
  const [text, setText] = useState(snapshot ? '' : String(least))
  const [poolId, setPoolId] = useState(volume.config.poolId)
  const [provisioning, setProvisioning] = useState<Provisioning | null>(null)
  const key = useRef(crypto.randomUUID())
  const current = pools.find(pool => pool.id === volume.config.poolId)
  const choices = pools.filter(({ config }) => config.shared || config.hostId === current?.config.hostId)
  const gib = wholeNumber(text)
  // Only the service knows the size that a volume had in a snapshot.
  const isAsBefore = text.trim() === (snapshot ? '' : String(least))
  const min = snapshot ? 1 : least
  const isLegal = isAsBefore || (gib !== undefined && gib >= min && gib <= 65_536)
  const sizeProblem = isLegal ? undefined : `Use whole GiB, from ${min} to 65,536.`
  const problem = nameProblem(name)
  const clone = useAction({
    title: `Clone ${volume.name}`,
    run: () =>
      volumeApi.clone(
        volume.id,
        {
          name,
          poolId,
          ...(!isAsBefore && { sizeBytes: (gib ?? 0) * GIB }),
          ...(snapshot && { snapshotId: snapshot.id }),
          ...(provisioning && { provisioning }),
        },
        key.current,
      ),
    done: `Cloning ${volume.name}`,
    refresh: [['volumes'], ['pools'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const refused = fieldErrors(clone.error)
  const submit = () => {
    if (clone.isError) key.current = crypto.randomUUID()
    clone.mutate()
  }
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={snapshot ? `Clone a disk from ${snapshot.name}` : `Clone ${volume.name}`}
      description={
        snapshot
          ? 'The new volume has the content of the disk at that time. The VM cannot be changed, started or stopped in the meantime.'
          : isOn(user)
            ? `The clone is a point-in-time copy. ${user.name} keeps running, but cannot be changed or stopped in the meantime.`
            : 'The volume cannot be changed in the meantime, and its VM cannot be started.'
      }
      action="Clone"
      reason={problem ?? sizeProblem ?? null}
      submit={clone}
      onSubmit={submit}
    >
      {children}
      <Field label="Name" error={refused.name ?? problem} required>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Size" error={refused.sizeBytes ?? sizeProblem}>
        <Input
          inputMode="numeric"
          suffix="GiB"
          placeholder={snapshot && 'As in the snapshot'}
          value={text}
          onChange={event => setText(event.target.value)}
        />
      </Field>
      {choices.length > 1 && (
        <Field label="Pool">
          <Select
            options={choices.map(poolOption)}
            value={poolId}
            onChange={id => {
              setPoolId(id)
              setProvisioning(null)
            }}
          />
        </Field>
      )}
      <ProvisioningField
        poolId={poolId}
        value={provisioning ?? volume.config.provisioning ?? 'thin'}
        onChange={setProvisioning}
      />
    </FormDialog>
  )
}
