import { join } from 'node:path'
import * as files from '../../system/files/files.ts'
import { enableAsPort } from '../../system/network/ip.ts'
import * as ovs from '../../system/network/ovs.ts'
import { readPorts } from '../../system/network/ovs-ports.ts'
import * as systemctl from '../../system/systemd/systemctl.ts'
import { INTEGRATION_BRIDGE } from './overlay.rules.ts'

/** Longer than systemd waits for the unit. */
const START_MS = 120_000

interface Template {
  /** Without `@.service`. */
  readonly unit: string
  /** Has a directory for each instance. */
  readonly root: string
  /** The file that a reload reads again. */
  readonly configFile: string
  readonly isSecret: boolean
  isPort(name: string): boolean
}

/**
 * Units with a network namespace of their own, whose link is a port of OVN with the name of the instance. They outlive a
 * restart of the service.
 */
export function createPortUnits({ unit, root, configFile, isSecret, isPort }: Template) {
  const unitOf = (name: string) => `${unit}@${name}.service`
  /** The configuration of each instance that is completely set up. */
  const applied = new Map<string, string>()
  let isSwept = false

  const stop = async (name: string) => {
    applied.delete(name)
    await ovs.unplugPort(name)
    await systemctl.stopUnit(unitOf(name))
  }

  return {
    /** Starts or reloads it, unless it already runs with these files. */
    async run(name: string, environment: string, config: string): Promise<void> {
      const isRunning = systemctl.instanceRuns(unitOf(name))
      if (isRunning && applied.get(name) === environment + config) return
      const environmentFile = join(root, name, 'environment')
      applied.delete(name)
      const canReload = isRunning && (await files.readText(environmentFile)) === environment
      if (!canReload) await stop(name)
      for (const directory of [root, join(root, name)]) await files.makeDirectory(directory, isSecret ? 0o700 : 0o755)
      await files.replaceFile(environmentFile, environment)
      await files.replaceFile(join(root, name, configFile), config, isSecret ? 0o600 : 0o644)
      await (canReload ? systemctl.reloadUnit(unitOf(name)) : systemctl.startUnit(unitOf(name), START_MS))
      await ovs.transact([
        ['--may-exist', 'add-port', INTEGRATION_BRIDGE, name],
        ['set', 'Interface', name, `external-ids:iface-id=${name}`],
      ])
      await enableAsPort(name)
      applied.set(name, environment + config)
    },

    async keepOnly(names: readonly string[]): Promise<void> {
      // The switch keeps its ports through a reboot.
      const plugged = isSwept ? [] : (await readPorts()).map(({ name }) => name).filter(isPort)
      for (const name of new Set([...plugged, ...(await files.listNames(root))])) {
        if (names.includes(name)) continue
        await stop(name)
        await files.removeTree(join(root, name))
      }
      isSwept = true
    },
  }
}
