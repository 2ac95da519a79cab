/**
 * Features of each x86-64 level, as the kernel names them in `/proc/cpuinfo`. They include what libvirt's CPU models
 * for that level need (`vms/domain-xml/options.ts`): a CPU without AES counts as level 1.
 */
const LEVELS = [
  'lm cmov cx8 fpu fxsr mmx syscall sse sse2',
  'cx16 lahf_lm popcnt pni ssse3 sse4_1 sse4_2 aes',
  'avx avx2 bmi1 bmi2 f16c fma abm movbe xsave fsgsbase pclmulqdq rdtscp smep',
  'avx512f avx512bw avx512cd avx512dq avx512vl',
].map(features => features.split(' '))

/**
 * The highest x86-64 level that guests can have, from `/proc/cpuinfo`: KVM offers no feature that the kernel has
 * disabled. Undefined for other architectures.
 */
export function cpuLevelOf(cpuinfo: string): number | undefined {
  const present = new Set(/^flags\s*: (.*)$/m.exec(cpuinfo)?.[1]?.split(' '))
  const missing = LEVELS.findIndex(features => features.some(feature => !present.has(feature)))
  return (missing < 0 ? LEVELS.length : missing) || undefined
}
