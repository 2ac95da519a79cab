import type { Router } from '../../../../mgmt/api-types.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Switch } from '../../ui/Switch.tsx'

type Uplink = NonNullable<Router['config']['uplink']>
type Props = { uplink: Uplink; errors: Partial<Record<string, string>>; onChange: (uplink: Uplink) => void }

/** The addresses of a router in its physical network. */
export function UplinkAddresses({ uplink, errors, onChange }: Props) {
  const { ipv6, ...ipv4 } = uplink
  const { nat = true, ...withNat } = uplink
  const input = (value: string, next: (text: string) => Partial<Uplink>) => (
    <Input mono value={value} onChange={event => onChange({ ...uplink, ...next(event.target.value) })} />
  )
  return (
    <>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field
          label="External address"
          required
          hint="A free one, such as 192.0.2.10/24."
          error={errors['uplink.address']}
        >
          {input(uplink.address, address => ({ address }))}
        </Field>
        <Field label="Gateway" required hint="Your router in that network." error={errors['uplink.gateway']}>
          {input(uplink.gateway, gateway => ({ gateway }))}
        </Field>
      </div>
      <Switch
        label="NAT"
        hint={
          nat
            ? 'VMs share the external address. Disable it to let them keep their own.'
            : 'VMs accept connections from outside, unless their security groups block them. On your router, route their subnets to the external address.'
        }
        checked={nat}
        onChange={isOn => onChange(isOn ? withNat : { ...uplink, nat: false })}
      />
      <Switch
        label="Route IPv6"
        hint="There is no NAT: VMs accept IPv6 connections from outside, unless their security groups block them."
        checked={ipv6 !== undefined}
        onChange={isOn => onChange(isOn ? { ...ipv4, ipv6: { address: '', gateway: '' } } : ipv4)}
      />
      {ipv6 && (
        <div className="grid gap-4 sm:grid-cols-2">
          <Field
            label="IPv6 address"
            required
            hint="Such as 2001:db8::10/64. On your router, route the prefixes of the networks to it."
            error={errors['uplink.ipv6.address']}
          >
            {input(ipv6.address, address => ({ ipv6: { ...ipv6, address } }))}
          </Field>
          <Field
            label="IPv6 gateway"
            required
            hint="In the same subnet, or link-local."
            error={errors['uplink.ipv6.gateway']}
          >
            {input(ipv6.gateway, gateway => ({ ipv6: { ...ipv6, gateway } }))}
          </Field>
        </div>
      )}
    </>
  )
}
