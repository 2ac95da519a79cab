/** The file in which OVMF keeps UEFI variables: a firmware volume with a log of them (EDK II, VariableFormat.h). */

/** gEfiAuthenticatedVariableGuid, in memory order. */
const STORE_GUID = '782cf3aa7b949a43a1802e144ec37792'
const VOLUME = { signature: 40, headerLength: 48, bytes: 56 }
const STORE = { size: 16, bytes: 28 }
const HEADER = { state: 2, attributes: 4, nameSize: 36, dataSize: 40, guid: 44, bytes: 60 }
const START_MARK = 0x55aa
/** Non-volatile, and accessible both before and after the OS has started. */
const ORDINARY_ATTRIBUTES = 7
/** Flash can only clear bits. Any state other than these means incomplete or deleted. */
const STATE = { erased: 0xff, added: 0x3f, beingReplaced: 0x3e }

export interface Variable {
  /** The name, a dash, and the vendor's GUID in memory order. */
  key: string
  /** Its header and its name, as stored. */
  head: Buffer
  data: Buffer
}

export interface VariableStore {
  file: Buffer
  /** The part of the file that is available for variables. */
  start: number
  end: number
  variables: Variable[]
}

const aligned = (offset: number) => Math.ceil(offset / 4) * 4

function boundsOf(file: Buffer): Pick<VariableStore, 'start' | 'end'> | undefined {
  if (file.length < VOLUME.bytes || file.toString('latin1', VOLUME.signature, VOLUME.signature + 4) !== '_FVH')
    return undefined
  const at = file.readUInt16LE(VOLUME.headerLength)
  if (at + STORE.bytes > file.length || file.toString('hex', at, at + 16) !== STORE_GUID) return undefined
  const [start, end] = [aligned(at + STORE.bytes), at + file.readUInt32LE(at + STORE.size)]
  return start <= end && end <= file.length ? { start, end } : undefined
}

/** The current variables, as the firmware reads them. Undefined when the file is damaged. */
export function parseVariableStore(file: Buffer): VariableStore | undefined {
  const bounds = boundsOf(file)
  if (bounds === undefined) return undefined
  const current = new Map<string, Variable>()
  let at = bounds.start
  while (at + HEADER.bytes <= bounds.end && file.readUInt16LE(at) === START_MARK) {
    const state = file[at + HEADER.state]
    const sizeAt = (offset: number) => (state === STATE.erased ? 0 : file.readUInt32LE(at + offset))
    const nameAt = at + HEADER.bytes
    const dataAt = nameAt + sizeAt(HEADER.nameSize)
    const end = dataAt + sizeAt(HEADER.dataSize)
    if (end > bounds.end) return undefined
    const key = `${file.toString('utf16le', nameAt, dataAt - 2)}-${file.toString('hex', at + HEADER.guid, nameAt)}`
    if (state === STATE.added || (state === STATE.beingReplaced && !current.has(key)))
      current.set(key, { key, head: file.subarray(at, dataAt), data: file.subarray(dataAt, end) })
    at = aligned(end)
  }
  // Anything after the last variable could be further ones, which rewriting the file would lose.
  const isRestErased = file.subarray(at, bounds.end).every(byte => byte === STATE.erased)
  return isRestErased ? { file, ...bounds, variables: [...current.values()] } : undefined
}

/** A variable that is kept across boots, and that the guest can change. `guid` is in memory order. */
export function newVariable(name: string, guid: string, data: Buffer): Variable {
  const head = Buffer.concat([Buffer.alloc(HEADER.bytes), Buffer.from(`${name}\0`, 'utf16le')])
  head.writeUInt16LE(START_MARK)
  head.writeUInt32LE(ORDINARY_ATTRIBUTES, HEADER.attributes)
  head.writeUInt32LE(head.length - HEADER.bytes, HEADER.nameSize)
  head.write(guid, HEADER.guid, 'hex')
  return { key: `${name}-${guid}`, head, data }
}

/** The file with exactly these variables. Undefined when they do not fit. */
export function writeVariableStore({ file, start, end, variables }: VariableStore): Buffer | undefined {
  const written = Buffer.from(file).fill(STATE.erased, start, end)
  let at = start
  for (const { head, data } of variables) {
    const next = aligned(at + head.length + data.length)
    if (next > end) return undefined
    Buffer.concat([head, data]).copy(written, at)
    written[at + HEADER.state] = STATE.added
    written.writeUInt32LE(data.length, at + HEADER.dataSize)
    at = next
  }
  return written
}
