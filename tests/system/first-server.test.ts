import { describe } from 'vitest'
import { installFactoryServer } from './factory-server.ts'
import { largeSectorsStage } from './stages/large-sectors.ts'
import { selfTestStage } from './stages/self-test.ts'
import { shimStage } from './stages/shim.ts'
import { workaroundsStage } from './stages/workarounds.ts'

describe("a server with Microsoft's keys and no serial port", () => {
  const context = installFactoryServer('first-server')
  for (const stage of [shimStage, selfTestStage, workaroundsStage, largeSectorsStage]) stage(context)
})
