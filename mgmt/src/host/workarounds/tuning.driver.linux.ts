import { join } from 'node:path'
import { makeDirectory, readText, replaceFile } from '../../system/files/files.ts'
import { listHardwareInterfaces } from '../../system/machine/sys.ts'
import { readTuning, setTuning } from '../../system/network/ethtool.tuning.ts'
import type { TuningDriver } from './tuning.driver.ts'
import { TuningValues } from './tuning.schema.ts'

/** ethtool cannot restore a default, so the defaults are kept in `directory`, which a reboot empties. */
export function createLinuxTuningDriver(directory: string, interfacesDir: string | undefined): TuningDriver {
  const fileOf = (name: string) => join(directory, `${name}.json`)
  const defaults: TuningDriver['defaults'] = async (_, name) => {
    const text = await readText(fileOf(name))
    return text === undefined ? undefined : TuningValues.parse(JSON.parse(text))
  }
  return {
    names: () => listHardwareInterfaces(interfacesDir),
    read: async (_, name) => ({ name, ...(await readTuning(name)) }),
    defaults,
    async set(hostId, name, values) {
      const { current } = await readTuning(name)
      await makeDirectory(directory, 0o700)
      if ((await defaults(hostId, name)) === undefined) await replaceFile(fileOf(name), JSON.stringify(current))
      await setTuning(name, values, current)
    },
  }
}
