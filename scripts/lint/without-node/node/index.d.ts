/**
 * Takes the place of Node's types in the folders that browsers run, through `typeRoots`.
 *
 * Some packages ask for Node's types in their own declarations. The real ones would make the type check accept Node's
 * globals and `using`, which iOS 15 lacks.
 */
export {}
