package smoke;

import org.springframework.boot.test.autoconfigure.jdbc.JdbcTest;
import org.springframework.context.annotation.Import;

@JdbcTest
@Import(Orders.class)
class JdbcSliceTests extends LocksInMemory {}
