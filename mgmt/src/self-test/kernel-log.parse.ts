import type { MachineFacts } from './self-test.driver.ts'

/** Files that drivers only probe for. The name of the first one contains the serial number of its network interface. */
const OPTIONAL_FIRMWARE = /ice-[0-9a-f]{16}\.pkg|regulatory\.db/

export function parseKernelLog(log: string): MachineFacts['kernelLog'] {
  if (log.trim() === '') return null
  const all = (pattern: RegExp) => [...new Set([...log.matchAll(pattern)].flatMap(([, found]) => found ?? []))]
  const [addressBits] = all(/DMAR: Host address width (\d+)/g)
  return {
    missingFirmware: all(/Direct firmware load for (\S+) failed/g).filter(file => !OPTIONAL_FIRMWARE.test(file)),
    unsupportedSectorSizes: all(/Unsupported sector size (\d+)/g),
    iommuAddressBits: addressBits === undefined ? null : Number(addressBits),
  }
}
