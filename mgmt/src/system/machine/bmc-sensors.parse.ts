export interface BmcReading {
  name: string
  kind: 'power' | 'fan' | 'temperature' | 'voltage' | 'memory' | 'disk' | 'other'
  status: 'ok' | 'warning' | 'critical'
  /** A value with its unit, or the states that the sensor asserts. */
  reading: string
}

/** ipmitool rates only thresholds. It calls a discrete sensor "ok" in any state, so those are rated by their text. */
const CRITICAL_STATES = [
  /^Failure detected|AC lost|^AC out-of-range/i,
  /^Drive Fault|^In (Critical|Failed) Array|^Rebuild Aborted/i,
  /^Uncorrectable|^IERR|^Thermal Trip|^Critical Overtemperature/i,
  /^Transition to (Critical|Non-recoverable)|^Non-Redundant: Insufficient/i,
]
const WARNING_STATES = [
  /^Predictive Failure( Asserted)?$|^Config(uration)? Error/i,
  /^Redundancy (Lost|Degraded)|^Non-Redundant: Sufficient from Redundant/i,
  /^Correctable ECC logging limit|^Memory Device Disabled|^Transition to (Non-critical|Degraded)/i,
]

/** By the entity IDs of IPMI 2.0. */
const ENTITIES: Record<number, BmcReading['kind']> = {
  4: 'disk',
  8: 'memory',
  10: 'power',
  19: 'power',
  26: 'disk',
  29: 'fan',
  30: 'fan',
  32: 'memory',
}

function kindOf(name: string, entity: string, reading: string): BmcReading['kind'] {
  if (reading.includes('degrees')) return 'temperature'
  if (reading.includes('RPM') || /fan/i.test(name)) return 'fan'
  if (/^PSU?(\d|\b)/.test(name)) return 'power'
  if (/Drive|Array/.test(reading)) return 'disk'
  if (reading.includes('ECC')) return 'memory'
  return ENTITIES[Number.parseInt(entity, 10)] ?? (reading.includes('Volts') ? 'voltage' : 'other')
}

function statusOf(rating: string, reading: string): BmcReading['status'] {
  const asserts = (pattern: RegExp) => reading.split(', ').some(state => pattern.test(state))
  if (/^[lu]?(cr|nr)$/.test(rating) || CRITICAL_STATES.some(asserts)) return 'critical'
  return /^[lu]?nc$/.test(rating) || WARNING_STATES.some(asserts) ? 'warning' : 'ok'
}

/** Parses `ipmitool sdr elist`, without the sensors that have no reading, such as those of empty slots. */
export function parseBmcSensors(text: string): BmcReading[] {
  const rows = text.split('\n').map(line => line.split('|').map(cell => cell.trim()))
  return rows.flatMap(([name = '', , rating = '', entity = '', reading = '']) => {
    if (rating === 'ns' || reading === '') return []
    const kind = kindOf(name, entity, reading)
    // Dell calls the sensor of each power supply "Status".
    const isAmbiguous = rows.filter(([other]) => other === name).length > 1
    const part = entity.startsWith('10.') ? `power supply ${entity.slice(3)}` : `entity ${entity}`
    return { name: isAmbiguous ? `${name} (${part})` : name, kind, status: statusOf(rating, reading), reading }
  })
}
