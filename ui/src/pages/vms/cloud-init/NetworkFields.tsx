import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import type { CloudInitIssues } from './draft.ts'
import { DHCP, type NetworkDraft } from './network-draft.ts'

type Props = {
  networks: readonly NetworkDraft[]
  onChange: (networks: NetworkDraft[]) => void
  /** Number of adapters that the VM has. */
  adapters: number
  errors: CloudInitIssues
}

/** Static addresses of each network adapter. */
export function NetworkFields({ networks, onChange, adapters, errors }: Props) {
  const all = Array.from({ length: Math.max(adapters, 1) }, (_, index) => networks[index] ?? DHCP)
  return all.map((network, index) => {
    const change = (values: Partial<NetworkDraft>) =>
      onChange(all.map((each, at) => (at === index ? { ...each, ...values } : each)))
    const text = (field: 'addresses' | 'gateways' | 'nameServers') => ({
      value: network[field],
      onChange: (event: { target: { value: string } }) => change({ [field]: event.target.value }),
    })
    return (
      // biome-ignore lint/suspicious/noArrayIndexKey: adapters have no other identity here
      <div key={index} className="flex flex-col gap-4">
        <Switch
          label={all.length === 1 ? 'Static IP address' : `Static IP address of adapter ${index + 1}`}
          hint="When off, DHCP is used."
          checked={network.fixed}
          onChange={fixed => change({ fixed })}
        />
        {network.fixed && (
          <div className="grid gap-4 sm:grid-cols-3">
            <Field label="IP address" error={errors[`addresses.${index}`]} hint="In CIDR notation.">
              <Input placeholder="192.0.2.10/24" {...text('addresses')} />
            </Field>
            <Field
              label="Gateway"
              error={errors[`gateways.${index}`]}
              hint={index > 0 ? 'Usually only the first adapter has one.' : undefined}
            >
              <Input placeholder={index > 0 ? '' : '192.0.2.1'} {...text('gateways')} />
            </Field>
            <Field label="DNS servers" error={errors[`nameServers.${index}`]}>
              <Input placeholder={index > 0 ? '' : '192.0.2.1'} {...text('nameServers')} />
            </Field>
          </div>
        )}
      </div>
    )
  })
}
