/** An object whose properties are computed at each read, so that they can refer to what is created later. */
export function lazy<T extends object>(getters: { [Key in keyof T]: () => T[Key] }): T {
  const properties = Object.entries<() => unknown>(getters).map(([key, get]) => [key, { get, enumerable: true }])
  return Object.defineProperties({} as T, Object.fromEntries(properties))
}
