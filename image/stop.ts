/** `make stop`: shuts down the machine of `make run`, and waits as long as that takes. */
import { RUN_DIR } from './paths.ts'
import { Appliance } from './qemu/appliance.ts'

/** An emulated host on a busy machine takes minutes, plus the time for its guests. */
const HOST_MS = 240_000

const appliance = await Appliance.attach(RUN_DIR)
if (appliance === undefined) console.log('the appliance is not running')
else {
  console.log('==> shutting the appliance down')
  const isDown = await appliance.stop(HOST_MS, line => console.log(`    ${line}`))
  console.log(
    isDown ? '==> the appliance was shut down' : '==> the appliance did not shut down in time and was forced off',
  )
}
