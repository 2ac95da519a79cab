import type { CloudInit, VmClone } from '../../../../mgmt/api-types.ts'
import { consecutiveAddresses } from '../../../../mgmt/src/vms/clones/clone.rules.ts'
import { networksOf } from '../../../../mgmt/src/vms/cloud-init/networks.rules.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

/** The first static address of each adapter of the source VM; undefined where it uses DHCP. */
const fixedOf = (cloudInit: CloudInit | undefined) =>
  cloudInit === undefined ? [] : networksOf(cloudInit).map(network => network?.addresses[0])

/** The consecutive addresses of an adapter, one per clone; undefined when the subnet does not have that many. */
const addressesOf = (typed = '', count: number) =>
  typed.trim() === '' ? ('dhcp' as const) : consecutiveAddresses(typed.trim(), count)

/** Errors of what was typed for each adapter. */
const problemsOf = (cloudInit: CloudInit | undefined, typed: readonly string[], count: number) =>
  fixedOf(cloudInit).map((fixed, adapter) =>
    fixed !== undefined && addressesOf(typed[adapter], count) === undefined
      ? `Enter an IPv4 address followed by ${count - 1} free addresses`
      : undefined,
  )

/** The first error of what was typed. */
export const addressProblem = (cloudInit: CloudInit | undefined, typed: readonly string[], count: number) =>
  problemsOf(cloudInit, typed, count).find(problem => problem !== undefined)

/** The addresses in the request: a static address is never copied. */
export function addressRequest(
  cloudInit: CloudInit | undefined,
  typed: readonly string[],
  count: number,
): Pick<VmClone, 'addresses' | 'otherAddresses'> {
  const [first, ...others] = fixedOf(cloudInit)
  const wanted = (fixed: string | undefined, adapter: number) =>
    (fixed !== undefined && addressesOf(typed[adapter], count)) || 'dhcp'
  return {
    ...(first !== undefined && { addresses: wanted(first, 0) }),
    ...(others.length > 0 && { otherAddresses: others.map((fixed, index) => wanted(fixed, index + 1)) }),
  }
}

type Props = {
  cloudInit: CloudInit | undefined
  typed: readonly string[]
  onChange: (typed: string[]) => void
  count: number
}

/** New addresses for the adapters that have static ones in the source VM. */
export function CloneAddresses({ cloudInit, typed, onChange, count }: Props) {
  const all = fixedOf(cloudInit)
  const problems = problemsOf(cloudInit, typed, count)
  return all.map((fixed, adapter) => {
    if (fixed === undefined) return null
    const label = count === 1 ? 'IP address' : 'First IP address'
    return (
      <Field
        // biome-ignore lint/suspicious/noArrayIndexKey: adapters never move
        key={adapter}
        label={all.length === 1 ? label : `${label} of adapter ${adapter + 1}`}
        hint={`The source VM keeps ${fixed}. Leave empty to use DHCP.`}
        error={problems[adapter]}
      >
        <Input
          mono
          value={typed[adapter] ?? ''}
          placeholder={consecutiveAddresses(fixed, 2)?.[1]}
          onChange={event => onChange(all.map((_, at) => (at === adapter ? event.target.value : (typed[at] ?? ''))))}
        />
      </Field>
    )
  })
}
