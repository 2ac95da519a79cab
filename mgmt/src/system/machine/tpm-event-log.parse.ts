/** The firmware's TPM 2.0 event log (TCG PC Client Platform Firmware Profile, chapter 10). Pure. */

export interface TpmEvent {
  pcr: number
  type: number
  data: Buffer
}

/** The first event has the format of TPM 1.2, and lists the sizes of the digests in all others. */
const HEADER = { dataSize: 28, data: 32, algorithmCount: 56, algorithms: 60 }
const SIGNATURE = 'Spec ID Event03'

/** Throws when the log is truncated, or is not that of a TPM 2.0. */
export function parseEventLog(log: Buffer): TpmEvent[] {
  if (log.indexOf(SIGNATURE) !== HEADER.data) throw new Error('not the event log of a TPM 2.0')
  const digestBytes = new Map<number, number>()
  for (let index = 0; index < log.readUInt32LE(HEADER.algorithmCount); index++) {
    const at = HEADER.algorithms + 4 * index
    digestBytes.set(log.readUInt16LE(at), log.readUInt16LE(at + 2))
  }
  let offset = HEADER.data + log.readUInt32LE(HEADER.dataSize)
  const take = (bytes: number | undefined): Buffer => {
    if (bytes === undefined || offset + bytes > log.length) throw new Error('the TPM event log is damaged')
    offset += bytes
    return log.subarray(offset - bytes, offset)
  }
  const number = () => take(4).readUInt32LE()
  const events: TpmEvent[] = []
  while (offset < log.length) {
    const [pcr, type, digests] = [number(), number(), number()]
    for (let index = 0; index < digests; index++) take(digestBytes.get(take(2).readUInt16LE()))
    events.push({ pcr, type, data: take(number()) })
  }
  return events
}

const DRIVER_PCR = 2
/** EV_EFI_BOOT_SERVICES_DRIVER and EV_EFI_RUNTIME_SERVICES_DRIVER. */
const DRIVER_EVENTS = [0x80000004, 0x80000005]
/** In UEFI_IMAGE_LOAD_EVENT. */
const DEVICE_PATH_AT = 32
/** Type and subtype of the nodes of a device path (UEFI specification, 10.3). */
const NODE = { pci: 0x0101, acpi: 0x0201, firmwareFile: 0x0406 }

function* nodesOf(path: Buffer): Generator<Buffer> {
  for (let rest = path; rest.length >= 4 && rest.readUInt16LE(2) >= 4; rest = rest.subarray(rest.readUInt16LE(2)))
    yield rest.subarray(0, rest.readUInt16LE(2))
}

const hex = (value: number) => `0x${value.toString(16).toUpperCase()}`

function nodeText(node: Buffer): string[] {
  if (node.readUInt16BE() === NODE.acpi) return [`PciRoot(${hex(node.readUInt32LE(8))})`]
  return node.readUInt16BE() === NODE.pci ? [`Pci(${hex(node.readUInt8(5))},${hex(node.readUInt8(4))})`] : []
}

/** The devices whose drivers the firmware loaded from outside itself, as its setup writes them: `PciRoot(0x0)/Pci(0x3,0x0)`. */
export function optionRomsIn(events: readonly TpmEvent[]): string[] {
  const devices = events
    .filter(({ pcr, type }) => pcr === DRIVER_PCR && DRIVER_EVENTS.includes(type))
    .map(({ data }) => [...nodesOf(data.subarray(DEVICE_PATH_AT))])
    .filter(nodes => !nodes.some(node => node.readUInt16BE() === NODE.firmwareFile))
    .map(nodes => nodes.flatMap(nodeText).join('/') || 'unknown device')
  return [...new Set(devices)]
}
