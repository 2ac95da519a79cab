import { iscsiCrashStage } from '../system/stages/iscsi-crash.ts'
import { onKernelHost } from './lab/suite.ts'
import { poolCrashStage } from './stages/pool-crash.ts'

onKernelHost({ title: 'a host whose service is killed', name: 'pool-crash', stages: [poolCrashStage, iscsiCrashStage] })
