package smoke;

import org.springframework.boot.jdbc.test.autoconfigure.JdbcTest;
import org.springframework.context.annotation.Import;

@JdbcTest
@Import(Orders.class)
class JdbcSliceTests extends LocksInMemory {}
