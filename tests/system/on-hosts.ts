import { afterAll, afterEach, beforeAll, describe } from 'vitest'
import { EmulatedHosts } from './emulated-hosts.ts'

interface Options {
  /** Builds what the tests need, before a machine needs the processors. */
  prepare?: () => Promise<void>
  /** Builds the disk image that the hosts boot, in place of the one under test. */
  image?: () => Promise<string>
  /** For hosts that would overload the processors without KVM: how many times slower their clocks run then. */
  slowdown?: number
}

/** Tests on up to three appliances, which take too long for `make test`. */
export function onHosts(
  title: string,
  define: (hosts: EmulatedHosts) => void,
  { prepare, image, slowdown }: Options = {},
): void {
  describe.runIf(process.env.FULL === '1')(title, () => {
    const hosts = new EmulatedHosts(slowdown)
    let hasFailed = false

    beforeAll(async () => {
      await prepare?.()
      await hosts.start(await image?.())
    }, 2_400_000)
    afterEach(({ task }) => {
      hasFailed ||= task.result?.state === 'fail'
    })
    afterAll(async () => await hosts.end({ hasFailed }), 600_000)

    define(hosts)
  })
}
