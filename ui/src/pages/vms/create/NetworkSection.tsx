import { Plus, X } from 'lucide-react'
import { LIMITS } from '../../../../../mgmt/src/model/hardware/limits.rules.ts'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Select } from '../../../ui/Select.tsx'
import { segmentOf, TYPE_LABELS } from '../../networks/network-view.ts'
import { MODEL_OPTIONS } from '../hardware/device-options.ts'
import type { VmCreateForm } from './useVmCreate.ts'

/** The network adapters. */
export function NetworkSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, placement } = form
  const options = placement.networks.map(network => ({
    value: network.id,
    label: `${network.name} (${TYPE_LABELS[network.config.type]}, ${segmentOf(network)})`,
  }))
  const error = form.errorOf('nics')
  const reason =
    draft.nics.length >= LIMITS.nics.max
      ? `A VM has at most ${LIMITS.nics.max} network adapters`
      : options.length === 0
        ? 'No networks yet'
        : null
  return (
    <fieldset className="min-w-0">
      <legend className="mb-1 text-sm font-medium">Network</legend>
      <div className="flex items-end gap-2 *:first:min-w-0 *:first:flex-1">
        {draft.nics.length === 0 ? (
          <p className="text-ink-3">No network adapter: the VM has no network access.</p>
        ) : (
          <ul className="flex flex-col gap-2">
            {draft.nics.map((nic, index) => (
              <li key={nic.key} className="flex items-center gap-2">
                <Select
                  aria-label={`Network of adapter ${index + 1}`}
                  className="min-w-0 flex-1"
                  options={options}
                  value={nic.networkId}
                  onChange={networkId => dispatch({ type: 'setNic', key: nic.key, values: { networkId } })}
                />
                <Select
                  aria-label={`Model of adapter ${index + 1}`}
                  className="w-44 max-sm:w-24"
                  options={MODEL_OPTIONS}
                  value={nic.model}
                  onChange={model => dispatch({ type: 'setNic', key: nic.key, values: { model } })}
                />
                <IconButton
                  label={`Remove adapter ${index + 1}`}
                  icon={<X />}
                  onClick={() => dispatch({ type: 'removeNic', key: nic.key })}
                />
              </li>
            ))}
          </ul>
        )}
        <IconButton
          label="Add adapter"
          icon={<Plus />}
          disabledReason={reason}
          onClick={() => dispatch({ type: 'addNic', networkId: options[0]?.value ?? '' })}
        />
      </div>
      {error && <p className="mt-1 text-xs text-bad">{error}</p>}
    </fieldset>
  )
}
