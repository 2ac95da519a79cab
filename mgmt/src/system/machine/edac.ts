import { join } from 'node:path'
import { listNames, readText } from '../files/files.ts'

export interface MemoryErrorCount {
  /** The module as the kernel names it, usually by socket, channel and slot. */
  label: string
  corrected: number
  uncorrected: number
}

async function errorsOf(root: string, controller: string): Promise<MemoryErrorCount[]> {
  const text = async (file: string) => (await readText(join(root, controller, file)))?.trim() ?? ''
  const names = (await listNames(join(root, controller))).filter(name => /^(dimm|rank)\d+$/.test(name))
  const modules = await Promise.all(
    names.map(async name => ({
      label: (await text(`${name}/dimm_label`)) || `${controller} ${name}`,
      corrected: Number(await text(`${name}/dimm_ce_count`)),
      uncorrected: Number(await text(`${name}/dimm_ue_count`)),
    })),
  )
  const unlocated = {
    label: `${controller}, unknown module`,
    corrected: Number(await text('ce_noinfo_count')),
    uncorrected: Number(await text('ue_noinfo_count')),
  }
  return unlocated.corrected + unlocated.uncorrected > 0 ? [...modules, unlocated] : modules
}

/** The ECC errors of each memory module since the boot; empty when no EDAC driver serves this machine. */
export async function readMemoryErrors(root = '/sys/devices/system/edac/mc'): Promise<MemoryErrorCount[]> {
  const controllers = (await listNames(root)).filter(name => /^mc\d+$/.test(name))
  return (await Promise.all(controllers.map(controller => errorsOf(root, controller)))).flat()
}
