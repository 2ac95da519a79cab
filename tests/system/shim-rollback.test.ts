import { describe } from 'vitest'
import { installFactoryServer } from './factory-server.ts'
import { shimRollbackStage } from './stages/shim.ts'

describe('a host with factory Secure Boot', () => shimRollbackStage(installFactoryServer('shim-rollback')))
