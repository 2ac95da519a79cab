import { SimDisk } from './disk.sim.ts'
import { demoInventory } from './estate.sim.ts'
import { DISK_BYTES, sourceContract } from './source.contract.ts'
import { createSimSourceDriver, simEstate, simFingerprint } from './source.driver.sim.ts'

const address = 'contract.example.org'

sourceContract(async () => {
  const vm = [...simEstate(address, demoInventory()).vms.values()].find(({ facts }) => facts.name === 'shop-db')
  if (vm === undefined) throw new Error('the simulated estate has no shop-db')
  for (const disk of vm.facts.disks) {
    disk.sizeBytes = DISK_BYTES
    vm.disks.set(disk.key, new SimDisk(DISK_BYTES))
  }
  return {
    driver: createSimSourceDriver(),
    config: { address, fingerprint: simFingerprint(address), user: 'ada', password: 'secret', hostAddresses: [] },
    vmId: vm.facts.ref,
    write: (key, offset, data) => vm.disks.get(key)?.write(offset, data),
  }
})
