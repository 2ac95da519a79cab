export { createHealth, type Health, type HealthCheck } from './health.ts'
export { createSupervisor, type Supervisor } from './supervisor.ts'
