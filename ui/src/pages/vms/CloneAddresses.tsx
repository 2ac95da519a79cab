import type { Vm, VmClone } from '../../../../mgmt/api-types.ts'
import { networksOf } from '../../../../mgmt/src/model/guest/networks.rules.ts'
import { consecutiveAddresses } from '../../../../mgmt/src/vms/clones/clone.rules.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

type Config = Pick<Vm['config'], 'cloudInit' | 'nics'>

/** The first static address of each adapter of the source VM; undefined where it uses DHCP. */
const fixedOf = ({ cloudInit, nics }: Config) =>
  cloudInit === undefined || nics.length === 0 ? [] : networksOf(cloudInit).map(network => network?.addresses[0])

/** The consecutive addresses of an adapter, one per clone; undefined when the subnet does not have that many. */
const addressesOf = (typed = '', count: number) =>
  typed.trim() === '' ? ('dhcp' as const) : consecutiveAddresses(typed.trim(), count)

/** Errors of what was typed for each adapter. */
const problemsOf = (config: Config, typed: readonly string[], count: number) =>
  fixedOf(config).map((_, adapter) =>
    addressesOf(typed[adapter], count) === undefined
      ? `Enter an IPv4 address followed by ${count - 1} free addresses`
      : undefined,
  )

/** The first error of what was typed. */
export const addressProblem = (config: Config, typed: readonly string[], count: number) =>
  problemsOf(config, typed, count).find(problem => problem !== undefined)

/** What is typed: an address for each adapter, and the gateway and DNS server of the first. */
export type AddressDraft = { addresses: readonly string[]; gateway: string; nameServer: string }
export const NO_ADDRESSES: AddressDraft = { addresses: [], gateway: '', nameServer: '' }

/** The addresses in the request: a static address is never copied. */
export function addressRequest(
  config: Config,
  { addresses, gateway, nameServer }: AddressDraft,
  count: number,
): Pick<VmClone, 'addresses' | 'otherAddresses' | 'gateways' | 'nameServers'> {
  const [first, ...others] = fixedOf(config).map((_, adapter) => addressesOf(addresses[adapter], count) ?? 'dhcp')
  const isStatic = Array.isArray(first)
  return {
    ...(first !== undefined && { addresses: first }),
    ...(others.length > 0 && { otherAddresses: others }),
    ...(isStatic && gateway.trim() !== '' && { gateways: [gateway.trim()] }),
    ...(isStatic && nameServer.trim() !== '' && { nameServers: [nameServer.trim()] }),
  }
}

type Props = { config: Config; draft: AddressDraft; onChange: (draft: AddressDraft) => void; count: number }

const INHERITED = 'Empty for that of the source VM, or of a NAT or overlay network.'

/** Static addresses for the first adapter, and for the others that have one in the source VM. */
export function CloneAddresses({ config, draft, onChange, count }: Props) {
  const [all, typed] = [fixedOf(config), draft.addresses]
  const problems = problemsOf(config, typed, count)
  const label = count === 1 ? 'IP address' : 'First IP address'
  const setAddress = (adapter: number, text: string) =>
    onChange({ ...draft, addresses: all.map((_, at) => (at === adapter ? text : (typed[at] ?? ''))) })
  const fields = all.map(
    (fixed, adapter) =>
      (fixed !== undefined || adapter === 0) && (
        <Field
          // biome-ignore lint/suspicious/noArrayIndexKey: adapters never move
          key={adapter}
          label={all.length === 1 ? label : `${label} of adapter ${adapter + 1}`}
          hint={`${fixed ? `The source VM keeps ${fixed}. ` : ''}Leave empty to use DHCP.`}
          error={problems[adapter]}
        >
          <Input
            mono
            value={typed[adapter] ?? ''}
            placeholder={fixed && consecutiveAddresses(fixed, 2)?.[1]}
            onChange={event => setAddress(adapter, event.target.value)}
          />
        </Field>
      ),
  )
  return (
    <>
      {fields}
      {typed[0]?.trim() && (
        <div className="grid grid-cols-2 gap-3">
          <Field label="Gateway" hint={INHERITED}>
            <Input mono value={draft.gateway} onChange={event => onChange({ ...draft, gateway: event.target.value })} />
          </Field>
          <Field label="DNS server" hint={INHERITED}>
            <Input
              mono
              value={draft.nameServer}
              onChange={event => onChange({ ...draft, nameServer: event.target.value })}
            />
          </Field>
        </div>
      )}
    </>
  )
}
