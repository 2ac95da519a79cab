import { join } from 'node:path'
import type { Config } from '../../config.ts'
import { processAgent } from '../../system/serf/agent.process.ts'
import { unitAgent } from '../../system/serf/agent.unit.ts'
import type { AgentRunner } from '../../system/serf/serf.ts'

/** The agent that connects this host to the gossip of the other members. */
export function agentOf({ mode, stateDir, listen, cluster }: Config): AgentRunner {
  if (mode === 'appliance') return unitAgent()
  return processAgent(join(cluster.tools ?? '/usr/bin', 'serf'), join(stateDir, 'serf'), listen.address)
}
