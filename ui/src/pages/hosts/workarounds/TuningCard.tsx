import { useState } from 'react'
import type { Host, InterfaceTuning, TunableInterface } from '../../../../../mgmt/api-types.ts'
import { showValue, TUNING_KEYS, TUNING_LABELS } from '../../../../../mgmt/src/host/workarounds/tuning.rules.ts'
import type { Tagged } from '../../../api/client.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { TuningDialog } from './TuningDialog.tsx'

type Props = { host: Host; tuning: Tagged<InterfaceTuning>; blocked: string | null }

/** The current offloads, ring sizes and EEE of each network interface. */
export function TuningCard({ host, tuning, blocked }: Props) {
  const [editing, setEditing] = useState<TunableInterface>()
  const { config, state } = tuning
  const missing = config.interfaces.filter(({ name }) => !state.interfaces.some(each => each.name === name))
  const valuesOf = ({ name, current }: TunableInterface) =>
    TUNING_KEYS.map(key => {
      const value = current[key]
      if (value === undefined) return '–'
      const isCustom = config.interfaces.some(each => each.name === name && each[key] === value)
      return isCustom ? `${showValue(value)} (custom)` : showValue(value)
    })
  return (
    <>
      {missing.map(({ name }) => (
        <Notice key={name} tone="warn" title={`${name} has settings, but is missing`}>
          They are deleted when you apply the settings of another interface.
        </Notice>
      ))}
      <Card title="Interface tuning" padded={false}>
        <SimpleTable
          label="Interface tuning"
          head={['Interface', ...Object.values(TUNING_LABELS), 'Actions']}
          rows={state.interfaces.map(nic => ({
            key: nic.name,
            cells: [
              <span key="name" className="font-mono text-xs">
                {nic.name}
              </span>,
              ...valuesOf(nic),
              <Button
                key="edit"
                size="sm"
                aria-label={`Edit ${nic.name}`}
                disabledReason={blocked}
                onClick={() => setEditing(nic)}
              >
                Edit
              </Button>,
            ],
          }))}
          empty="No network interfaces found."
        />
      </Card>
      {editing && <TuningDialog host={host} tuning={tuning} nic={editing} onClose={() => setEditing(undefined)} />}
    </>
  )
}
