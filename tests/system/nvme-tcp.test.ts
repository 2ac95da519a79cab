import { describe } from 'vitest'
import { imagesStage } from './stages/images.ts'
import { nvmeTcpStage } from './stages/nvme-tcp.ts'
import { onSavedHost } from './suite.ts'

describe.runIf(process.env.FULL === '1')('with an NVMe/TCP subsystem', () => {
  onSavedHost({ title: 'a host', name: 'nvme-tcp', stages: [imagesStage, nvmeTcpStage] })
})
