import { describe } from 'vitest'
import { agentActionsStage } from './stages/agent-actions.ts'
import { installerStage } from './stages/installer.ts'
import { secureGuestStage } from './stages/secure-guest.ts'
import { tpmStage } from './stages/tpm.ts'
import { usbStage } from './stages/usb.ts'
import { watchdogStage } from './stages/watchdog.ts'
import { onSavedHost } from './suite.ts'

/** Features of VMs that only show with real guests, which take long to boot. */
describe.runIf(process.env.FULL === '1')('what guests do with their hardware and agent', () => {
  onSavedHost({
    title: 'a host',
    name: 'guest-proof',
    stages: [
      usbStage,
      tpmStage,
      watchdogStage,
      agentActionsStage,
      installerStage,
      context => secureGuestStage(context, { bootsLinux: false }),
    ],
  })
})
