import { newVariable, type VariableStore } from '../secure-boot/variable-store.parse.ts'

/** Boot entries, as the chapter "Boot Manager" of the UEFI specification defines them. */

/** EFI_GLOBAL_VARIABLE, in memory order. */
const GLOBAL_GUID = '61dfe48bca93d211aa0d00e098032b8c'
/** Above the entries that the firmware has left in its templates. */
const FIRST_NUMBER = 0x80
const ACTIVE = 1
/** The types and subtypes of device path nodes. */
const NODES = { file: 0x0404, end: 0xff7f }

const words = (...values: number[]) => Buffer.from(values.flatMap(value => [value & 0xff, value >> 8]))
const text = (value: string) => Buffer.from(`${value}\0`, 'utf16le')
const node = (type: number, data = Buffer.alloc(0)) => Buffer.concat([words(type, 4 + data.length), data])

/** With only a file in its device path, the firmware looks for that on all file systems. */
function loadOption(file: string): Buffer {
  const path = Buffer.concat([node(NODES.file, text(file)), node(NODES.end)])
  return Buffer.concat([words(ACTIVE, 0, path.length), text(file), path])
}

/** A template with entries for these files at the beginning of its boot order. */
export function withBootEntries(template: VariableStore, loaders: readonly string[]): VariableStore {
  const entries = loaders.map((file, index) => {
    const digits = (FIRST_NUMBER + index).toString(16).toUpperCase().padStart(4, '0')
    return newVariable(`Boot${digits}`, GLOBAL_GUID, loadOption(file))
  })
  const former = template.variables.find(({ key }) => key === `BootOrder-${GLOBAL_GUID}`)
  const order = Buffer.concat([words(...entries.map((_, index) => FIRST_NUMBER + index)), former?.data ?? words()])
  const kept = template.variables.filter(variable => variable !== former)
  return { ...template, variables: [...kept, ...entries, newVariable('BootOrder', GLOBAL_GUID, order)] }
}
