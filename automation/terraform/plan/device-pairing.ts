import { isDeepStrictEqual } from 'node:util'
import { type Field, isAbsent, isValues, type Values, valuesOf } from '../../resources/model.ts'
import { same, UNKNOWN } from './compare.ts'

/** A disk or network adapter that exists. */
export interface Device {
  values: Values
  /** The keys that its entry had when the configuration was last applied. */
  configured: string[]
  /** Something else has added it: only an entry that identifies it describes it. */
  isForeign: boolean
}

/** For each entry of a list, the index of the device that it describes. An entry without one is a new device. */
export type Pairs = (number | undefined)[]

/** A device with another value in one of these is another device. */
const FIXED = ['volumeId', 'mac']

const agree = (entry: Values, device: Values, key: string) =>
  typeof entry[key] === 'string' && entry[key].toLowerCase() === String(device[key] ?? '').toLowerCase()

const isPinned = (entry: Values) => FIXED.some(key => !isAbsent(entry[key])) || entry.name === UNKNOWN

/** Whether a device has every value that an entry specifies, apart from its name and its static addresses. */
export const hasValues = (fields: Field[], entry: Values, device: Values): boolean =>
  fields.every(field => {
    const value = entry[field.key]
    if (field.computed || field.local || field.key === 'name' || isAbsent(value)) return true
    return field.fields && isValues(value)
      ? hasValues(field.fields, value, valuesOf(device[field.key]))
      : same(field, value, device[field.key])
  })

/** Decides in steps which entry of `disks` or `nics` describes which device (ADR 103). */
export class DevicePairing {
  readonly pairs: Pairs
  private readonly field: Field
  private readonly entries: Values[]
  private readonly devices: Device[]

  /** Begins with the entries that identify their device. */
  constructor(field: Field, entries: Values[], devices: Device[]) {
    this.field = field
    this.entries = entries
    this.devices = devices
    this.pairs = entries.map(() => undefined)
    const rules = [
      (entry: Values, device: Values) => FIXED.some(key => agree(entry, device, key)),
      (entry: Values, device: Values) => !isPinned(entry) && agree(entry, device, 'name'),
    ]
    for (const rule of rules) {
      for (const [index, entry] of entries.entries()) {
        const found = devices.findIndex(({ values }, at) => !this.pairs.includes(at) && rule(entry, values))
        if (found >= 0) this.pairs[index] ??= found
      }
    }
  }

  /** The entries that may still describe an existing device. */
  get openEntries(): number[] {
    return this.entries.flatMap((entry, index) => (this.pairs[index] === undefined && !isPinned(entry) ? index : []))
  }

  /** The resource's own devices that no entry describes so far. */
  get openDevices(): number[] {
    return this.devices.flatMap(({ isForeign }, at) => (isForeign || this.pairs.includes(at) ? [] : at))
  }

  private entry = (index: number): Values => this.entries[index] ?? {}
  private device = (at: number): Values => this.devices[at]?.values ?? {}
  private wasIdentified = (at: number) =>
    [...FIXED, 'name'].some(key => this.device(at)[key] && this.devices[at]?.configured.includes(key))

  private canBe = (index: number, at: number) => !(this.entry(index).name && this.device(at).name)

  private fits = (index: number, at: number) =>
    this.canBe(index, at) && hasValues(this.field.fields ?? [], this.entry(index), this.device(at))

  private fitsWithAddress = (index: number, at: number) => {
    const { addresses } = valuesOf(this.entry(index).ipConfig)
    const isSame = isDeepStrictEqual(addresses, valuesOf(this.device(at).ipConfig).addresses)
    return addresses !== undefined && isSame && this.fits(index, at)
  }

  private useDhcp = (index: number, at: number) => !this.entry(index).ipConfig && !this.device(at).ipConfig

  private isUnedited = (index: number, at: number) => {
    const isAsBefore = ({ key, local }: Field) =>
      local || isAbsent(this.entry(index)[key]) !== this.devices[at]?.configured.includes(key)
    return this.fits(index, at) && (this.field.fields ?? []).every(isAsBefore)
  }

  private hasImage = (index: number, at: number) => agree(this.entry(index), this.device(at), 'sourceImageId')

  /** The pairs in the order of both lists, unless a value suggests that entries have shifted. */
  private inOrder(indices: number[], positions: number[]): [number, number][] | undefined {
    if (indices.length === 0 || indices.length !== positions.length) return undefined
    const all = indices.map((index, rank): [number, number] => [index, positions[rank] ?? -1])
    const steady = all.filter(pair => this.fits(...pair))
    const otherEntries = this.openEntries.filter(index => !steady.some(pair => pair[0] === index))
    const otherDevices = this.openDevices.filter(at => !steady.some(pair => pair[1] === at))
    // An entry with few values also fits a device that another entry describes better.
    const hasTraded = (rule: (index: number, at: number) => boolean) => {
      const broken = all.filter(pair => !rule(...pair))
      return broken.some(([index]) => broken.some(([, at]) => rule(index, at)))
    }
    const hasShifted =
      [this.isUnedited, this.hasImage].some(hasTraded) ||
      all.some(([index, at]) => index !== at && !this.fits(index, at)) ||
      all.some(([index, at]) => this.openDevices.some(other => other !== at && this.fitsWithAddress(index, other))) ||
      otherEntries.some(index => otherDevices.some(at => this.fits(index, at)))
    return hasShifted ? undefined : all.filter(pair => this.canBe(...pair))
  }

  /** Entries that are equal are interchangeable. Devices never are: each has its data or its MAC address. */
  private pairByValues(rule: (index: number, at: number) => boolean): void {
    const comparable = (index: number) => ({ ...this.entry(index), ipConfig: null })
    for (const index of this.openEntries) {
      const candidates = this.openDevices.filter(at => rule(index, at))
      const rivals = this.openEntries.filter(other => candidates.some(at => rule(other, at)))
      const areEqual = rivals.every(other => isDeepStrictEqual(comparable(other), comparable(index)))
      if (areEqual && rivals.length >= candidates.length) this.pairs[index] = candidates[0]
    }
  }

  /** Whether the sizes that have paired the entries `indices` could also be those of other disks that have grown. */
  private mayHaveGrown(indices: number[]): boolean {
    const canGrowInto = (index: number, at: number) => {
      const { sizeGiB } = this.entry(index)
      return this.canBe(index, at) && !(typeof sizeGiB === 'number' && sizeGiB < Number(this.device(at).sizeGiB))
    }
    const paired = indices.filter(index => this.pairs[index] !== undefined)
    const precedesBootDisk = this.openEntries.includes(0) && paired.some(index => this.pairs[index] === 0)
    return (
      (precedesBootDisk && canGrowInto(0, 0)) ||
      this.openDevices.some(at => !this.wasIdentified(at) && paired.some(index => canGrowInto(index, at)))
    )
  }

  /** Pairs the entries that do not identify their device. Returns false if the list can be read in several ways. */
  infer(): boolean {
    const indices = this.openEntries
    const positions = this.openDevices
    const ofAll = this.inOrder(indices, positions)
    const ofUnnamed = this.inOrder(
      indices.filter(index => !this.entry(index).name),
      positions.filter(at => !this.wasIdentified(at)),
    )
    const onlyMovesNames = ofAll?.length === indices.length && ofAll.every(pair => this.fits(...pair))
    if (onlyMovesNames && ofUnnamed?.some(([index, at]) => positions[indices.indexOf(index)] !== at)) return false
    // A disk whose name or volume_id has gone with other changes may as well have made way for a new one.
    const isReused = ([index, at]: [number, number]) =>
      this.field.key === 'disks' && this.wasIdentified(at) && !this.fits(index, at)
    const inOrder = ofUnnamed ?? (ofAll?.some(isReused) ? undefined : ofAll)
    for (const [index, at] of inOrder ?? []) this.pairs[index] = at
    if (inOrder === undefined) {
      this.pairByValues(this.fitsWithAddress)
      this.pairByValues((index, at) => this.isUnedited(index, at) && this.useDhcp(index, at))
      this.pairByValues(this.isUnedited)
      this.pairByValues((index, at) => this.fits(index, at) && (!this.entry(index).name || index === at))
      if (this.field.key === 'disks' && this.mayHaveGrown(indices)) return false
    }
    return !this.openEntries.some(index => this.openDevices.some(at => this.canBe(index, at)))
  }

  /** An entry that has the position and all values of a device, but another name, renames it. */
  pairRenamed(): void {
    for (const index of this.openEntries) {
      const isAlike = hasValues(this.field.fields ?? [], this.entry(index), this.device(index))
      if (isAlike && this.openDevices.includes(index)) this.pairs[index] = index
    }
  }

  /** Gives each open entry the first open device that it can be. */
  takeInOrder(): void {
    for (const index of this.openEntries) this.pairs[index] = this.openDevices.find(at => this.canBe(index, at))
  }
}
