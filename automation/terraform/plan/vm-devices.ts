import { type Field, isAbsent, isValues, itemsOf, type Values, valuesOf } from '../../resources/model.ts'
import { networksOf } from './addresses.ts'
import { UNKNOWN } from './compare.ts'
import { DevicePairing, hasValues } from './device-pairing.ts'
import { ACCEPT_DATA, acceptsDataLoss } from './loss.ts'
import { devicesOf, isManaged, labelOf, nounOf, ownVolumes } from './ownership.ts'
import type { PairedList, Plan, PlanInput } from './plan.ts'
import { invalid, type Problem } from './validate.ts'

/** The disks or network adapters of an existing VM, and what its configuration does with them. */
export interface DeviceList extends PairedList {
  /** Those in the state, and then the hidden ones. */
  devices: Values[]
  isAmbiguous: boolean
  problems: Problem[]
}

const argumentOf = ({ volumeId, mac }: Values) => (volumeId ? `volume_id = "${volumeId}"` : `mac = "${mac}"`)

function ambiguity(field: Field, devices: Values[]): Problem {
  const noun = nounOf(field.key)
  const listing = devices.map((device, at) => `${labelOf({ ...device, mac: null }, at)} has ${argumentOf(device)}`)
  return invalid(
    [field.name],
    `does not say which ${noun} each entry is. Give every ${noun} a name and apply that first, or identify those that stay: ${listing.join('; ')}`,
  )
}

function removalProblems(
  field: Field,
  { config, prior, memory }: PlanInput,
  removed: Values[],
  isReplaced: boolean,
): Problem[] {
  const state = prior ?? {}
  const entries = [config[field.key]].flat()
  const isCertain = entries.every(entry => isValues(entry) && entry.name !== UNKNOWN && entry.volumeId !== UNKNOWN)
  return removed.flatMap((device): Problem | [] => {
    const at = itemsOf(state[field.key]).indexOf(device)
    const subject = `The ${nounOf(field.key)} ${device.name ?? labelOf(device, at)} of ${state.name}`
    if (!isManaged(device, state, memory)) {
      const detail = 'Something else has added it. It is only removed from the state.'
      return { summary: `${subject} stays attached`, detail, isWarning: true }
    }
    if (field.key === 'nics' && isReplaced) {
      const detail = `A new adapter has another MAC address, so the guest loses its lease and its connections. If an entry means this adapter, set ${argumentOf(device)} there.`
      return { summary: `${subject} will be replaced`, detail, isWarning: true }
    }
    if (!ownVolumes(state, memory).includes(String(device.volumeId))) return []
    const boots = at === 0 ? 'The VM boots from it. ' : ''
    const renaming = `If an entry means this disk, set ${argumentOf(device)} there.`
    // Terraform plans again when the list is known.
    if (!isCertain) {
      const detail = `${boots}The list of disks is not known until the apply. If it lacks this one, that needs ${ACCEPT_DATA}.`
      return { summary: `${subject} may be deleted with its data`, detail, isWarning: true }
    }
    if (acceptsDataLoss(config))
      return { summary: `${subject} will be deleted with its data`, detail: boots + renaming, isWarning: true }
    const detail = `${boots}${renaming} To delete it, set ${ACCEPT_DATA}.`
    return { summary: `${subject} would be deleted with its data`, detail }
  })
}

/** `stored` is the prior state in the host's form. */
export function pairDeviceList(field: Field, input: PlanInput, stored: Values): DeviceList {
  const { config, resolved, prior, memory } = input
  const { key, fields = [] } = field
  const listed = itemsOf(prior?.[key])
  const hidden = memory.hidden[key] ?? []
  const devices = [...listed, ...hidden]
  if (isAbsent(config[key])) return { devices, hidden, pairs: [], isChanged: false, isAmbiguous: false, problems: [] }
  const networks = key === 'nics' ? networksOf(config.cloudInit) : []
  const entries = [resolved[key]]
    .flat()
    .map((entry, index): Values => (isValues(entry) ? { ...entry, ipConfig: networks[index] } : { name: UNKNOWN }))
  const existing = devicesOf(field, [...itemsOf(stored[key]), ...hidden], stored, memory)
  const pairing = new DevicePairing(field, entries, existing)
  const { pairs } = pairing
  const problems = pairing.infer() ? [] : [ambiguity(field, listed)]
  pairing.pairRenamed()
  for (const index of problems.length > 0 ? [] : pairing.openEntries) {
    const entry = valuesOf(entries[index])
    const at = existing.findIndex(
      ({ values, isForeign }, at) =>
        isForeign && !pairs.includes(at) && !entry.name && hasValues(fields, entry, values),
    )
    const twin = hidden[at - listed.length]
    if (twin === undefined) {
      // Released configurations have taken over devices of the state by their values.
      if (at >= 0) pairs[index] = at
      continue
    }
    const advice = `Set ${argumentOf(twin)} to manage that one, or a name to add another`
    problems.push(invalid([field.name, index], `looks like a ${nounOf(key)} that something else has added. ${advice}`))
  }
  const removed = listed.filter((_, at) => !pairs.includes(at))
  const isAmbiguous = problems.length > 0
  if (!isAmbiguous) problems.push(...removalProblems(field, input, removed, pairs.includes(undefined)))
  const isChanged = removed.length > 0 || pairs.some(at => at === undefined || at >= listed.length)
  return { devices, hidden, pairs, isChanged, isAmbiguous, problems }
}

/** What cannot be applied to an existing disk. Another image replaces the VM. */
function planDisk(plan: Plan, { config, resolved, memory }: PlanInput, index: number, list: DeviceList): Problem[] {
  const wanted = itemsOf(config.disks)[index] ?? {}
  const at = list.pairs[index] ?? -1
  const before = list.devices[at]
  if (before === undefined) return []
  const refuse = (name: string, text: string) => [invalid(['disks', index, name], text)]
  const images = [before.sourceImageId, memory.hostForms[`disks.${at}.sourceImageId`]]
  const isSameImage = [wanted, itemsOf(resolved.disks)[index]].some(
    each => each?.sourceImageId && images.includes(each.sourceImageId),
  )
  if (wanted.sourceImageId && before.sourceImageId && !isSameImage) plan.replace.push(['disks'])
  if (typeof wanted.sizeGiB === 'number' && wanted.sizeGiB < Number(before.sizeGiB))
    return refuse('size_gib', `cannot be reduced from ${before.sizeGiB}`)
  const provisioning = before.provisioning ?? 'thin'
  if (typeof wanted.provisioning === 'string' && wanted.provisioning !== provisioning)
    return refuse('provisioning', `cannot be changed for an existing disk. Set it to "${provisioning}", or omit it`)
  if (!wanted.sourceImageId || before.sourceImageId) return []
  const summary = `source_image_id does not change the existing disk ${labelOf(before, at)}`
  return [
    { summary, detail: `To create it again from that image, apply with -replace and ${ACCEPT_DATA}.`, isWarning: true },
  ]
}

export const planDisks = (plan: Plan, input: PlanInput, list: DeviceList): Problem[] =>
  list.pairs.flatMap((_, index) => planDisk(plan, input, index, list))

/** These stay as they are when their arguments are removed. */
const LASTING = ['volumeId', 'mac', 'sizeGiB', 'poolId', 'provisioning', 'sourceImageId']

/** The planned devices, with every value that is known already. */
export function withKnownValues(
  key: string,
  plan: Plan,
  { config, resolved }: PlanInput,
  list: DeviceList,
  stored: Values,
) {
  const planned = plan.state[key]
  if (!Array.isArray(config[key]) || !Array.isArray(planned)) return planned
  return planned.map((device, index) => {
    const at = list.pairs[index] ?? -1
    const before = list.devices[at]
    if (before === undefined || !isValues(device)) return device
    const entry = itemsOf(resolved[key])[index] ?? {}
    const lasting = LASTING.filter(each => device[each] === UNKNOWN && isAbsent(entry[each]))
    // The host releases the address of the former network.
    const isRewired = key === 'nics' && entry.networkId !== (itemsOf(stored.nics)[at] ?? before).networkId
    return {
      ...device,
      ...Object.fromEntries(lasting.map(each => [each, before[each] ?? null])),
      ...(isRewired && device.fixedAddress && isAbsent(entry.fixedAddress) ? { fixedAddress: UNKNOWN } : {}),
    }
  })
}
